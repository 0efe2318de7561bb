@echo off
rem The command line of an installed Raftdeck. The program of its window doubles as Node, so that no other is needed.
rem Electron deletes Node's variables, and the command line restores them from these copies.
rem Delayed expansion keeps the quotes and ampersands in a value, but would alter the arguments.
setlocal EnableDelayedExpansion
set "RAFTDECK_NODE_OPTIONS=!NODE_OPTIONS!"
set "RAFTDECK_NODE_EXTRA_CA_CERTS=!NODE_EXTRA_CA_CERTS!"
setlocal DisableDelayedExpansion
set ELECTRON_RUN_AS_NODE=1
"%~dp0..\..\Raftdeck.exe" "%~dp0..\app.asar\bin\raftdeck" %*
