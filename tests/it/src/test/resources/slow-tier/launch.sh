# Stands in for bin/launch.sh in the checkout of SlowTierIT, which has nothing to build.
maven_tuning=
say() { printf '%s\n' "$1" >&2; }
find_jdk() { jdk=$root; }
publish() { :; }
read_current() { class_path=; }
choose_flags() { flags=; }
name_archive() { archive=/dev/null; }
