# Builds a program of many C files with four parallel jobs.
. "$PROJECT/test/programs/make.sh"

place() { cp -r "$KIT/c" .; }

work() { make -s -j4 -C c; }

check() { [ "$(c/sum)" = 20100 ]; }
