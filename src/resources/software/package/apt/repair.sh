# Finishes an interrupted installation. Needs apt.sh. Half-installed packages (dpkg(1), "Package states") are
# reinstalled, in the same version if possible, because apt cannot configure them. Missing dependencies of unpacked
# packages are installed, because they block all other changes. Failures are ignored, because the step may be about to
# remove the broken package.

{
  c3x_try_without_starts dpkg --force-confdef --force-confold --configure -a
  for c3x_half in $(dpkg-query -W -f '${db:Status-Abbrev}${binary:Package}=${Version}\n' | sed -n 's/^iH.//p'); do
    c3x_apt --no-remove --reinstall install -- "$c3x_half" && continue
    c3x_apt --no-remove --fix-broken install
    c3x_apt --no-remove --reinstall install -- "${c3x_half%%=*}"
  done
  c3x_apt check || c3x_apt --no-remove --fix-broken install
} 2>/dev/null || :
