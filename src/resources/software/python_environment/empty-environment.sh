# Empties the Python virtual environment in the working directory. Only files that venv and pip created are deleted,
# because application files may be stored alongside them, even in bin and lib. Files that a package installed outside
# site-packages are found through its RECORD file. pyvenv.cfg is deleted last, so that an interrupted run can be
# retried.

sed -n 's|^\.\./\.\./\.\./\([^,]*\),.*|./\1|p' lib*/*/site-packages/*.dist-info/RECORD 2>/dev/null |
  while IFS= read -r file; do
    case $file in */../*) continue ;; esac
    rm -f "$file" || exit
    rmdir -p "${file%/*}" 2>/dev/null || :
  done || exit
set --
for file in bin/*; do
  # shellcheck disable=SC3013 # The -ef test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
  if [ "$file" != bin/python ] && [ "$file" -ef bin/python ]; then set -- "$@" "$file"; fi
done
rm -f "$@" bin/python bin/python3 bin/python3.[0-9]* bin/activate bin/activate.csh bin/activate.fish bin/Activate.ps1 || exit
[ ! -L lib64 ] || rm lib64 || exit
rm -rf lib/python3.* lib64/python3.* lib/pypy3.* || exit
! grep -qs '^# Created by venv' .gitignore || rm .gitignore || exit
rmdir include/python3.* bin include lib lib64 share 2>/dev/null
rm -f conn3x-requirements.sha256 || exit
rm -f pyvenv.cfg
