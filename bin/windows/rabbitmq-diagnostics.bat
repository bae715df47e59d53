@set "LEVERET_CALLED_AS=%~n0"
@rem Without "call", which would double the caret of a pattern.
@"%~dp0leveretctl.bat" %*
