# Builds 200 C files with make -j4, then changes one and rebuilds incrementally.
prepare() {
  mkdir "$KIT/c" && cd "$KIT/c"
  for n in $(seq 200); do printf '#include "all.h"\nint f%d(int x) { return x + %d; }\n' "$n" "$n" > "f$n.c"; done
  for n in $(seq 200); do printf 'int f%d(int);\n' "$n"; done > all.h
  { printf '#include <stdio.h>\n#include "all.h"\nint main(void) { int x = 0;\n'; for n in $(seq 200); do printf 'x = f%d(x);\n' "$n"; done; printf 'printf("%%d\\n", x); return 0; }\n'; } > main.c
  printf 'objects := $(patsubst %%.c,%%.o,$(wildcard *.c))\nsum: $(objects)\n\t@$(CC) -o $@ $^\n%%.o: %%.c all.h\n\t@$(CC) -c -o $@ $< && echo $< >> built\n' > Makefile
}

work() {
  cp -r "$KIT/c" c && cd c
  make -s -j4 && ./sum && wc -l < built && rm built
  # Some file systems have a timestamp resolution of one second.
  sleep 1.1 && sed -i 's/x + 7;/x + 1007;/' f7.c && make -s -j4 && ./sum && cat built && make -q && echo done
}
