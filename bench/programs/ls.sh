# Runs ls -l twice on a large directory.
place() { mkdir files && cd files && seq "$COUNT" | xargs touch; }

work() { ls -l files > "$KIT/first" && ls -l files > "$KIT/second"; }

check() { cmp "$KIT/first" "$KIT/second" && [ "$(wc -l < "$KIT/first")" = $((COUNT + 1)) ]; }
