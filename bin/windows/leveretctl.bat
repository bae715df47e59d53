@echo off
rem Runs the command line on Windows: docs/reference/cli.md.
rem The other launchers leave their name in the shell of the user. This line is expanded before it removes the name there.
set "LEVERET_CALLED_AS=" & setlocal DisableDelayedExpansion & if not defined LEVERET_CTL_NAME set "LEVERET_CTL_NAME=%LEVERET_CALLED_AS%"
if not defined LEVERET_CTL_LIB if exist "%~dp0..\..\leveretctl\lib" set "LEVERET_CTL_LIB=%~dp0..\..\leveretctl"
if not defined LEVERET_CTL_LIB set "LEVERET_CTL_LIB=%~dp0..\..\leveretctl\target"
if not exist "%LEVERET_CTL_LIB%\lib" (
  echo leveretctl is not built: run "mvn -DskipTests -pl leveretctl -am package", or set LEVERET_CTL_LIB 1>&2
  exit /b 69
)
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java.exe"
rem The arguments go on as they were typed. Taking them one by one would split JSON at its commas.
"%JAVA%" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms16m -Xmx1g -cp "%LEVERET_CTL_LIB%\*;%LEVERET_CTL_LIB%\lib\*" io.leveret.ctl.LeveretCtl %*
exit /b %ERRORLEVEL%
