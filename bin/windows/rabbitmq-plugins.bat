@rem Without "call", which would double the caret of a pattern.
@"%~dp0leveretctl.bat" %*
