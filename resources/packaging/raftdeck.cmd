@echo off
rem The command line of an installed Raftdeck. The program of its window doubles as Node, so that no other is needed.
setlocal
set ELECTRON_RUN_AS_NODE=1
"%~dp0..\..\Raftdeck.exe" "%~dp0..\app.asar\bin\raftdeck" %*
