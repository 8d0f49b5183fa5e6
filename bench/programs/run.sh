#!/bin/bash
# run.sh PROGRAM PART: runs one phase of a program benchmark in the current directory.
#   prepare  creates the input for all turns, in $KIT on the local disk
#   place    copies the program's input into the mounted directory
#   work     is the timed phase, run in the same directory after a remount
#   check    verifies the result
set -euo pipefail
prepare() { :; }
place() { :; }
. "${BASH_SOURCE%/*}/$1.sh"
"$2"
