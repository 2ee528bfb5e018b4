# Finishes an interrupted installation. Needs apt.sh. A half-installed package (dpkg(1), "Package states") cannot be
# configured, and apt does not unpack it again, so it is reinstalled, in the same version if that is available. A package that
# was unpacked before its dependencies blocks every other change until they are installed. Failures are ignored, because the
# step may be about to remove the failing package.

{
  c3x_try dpkg --force-confdef --force-confold --configure -a
  for c3x_half in $(dpkg-query -W -f '${db:Status-Abbrev}${binary:Package}=${Version}\n' | sed -n 's/^iH.//p'); do
    c3x_apt --no-remove --reinstall install -- "$c3x_half" && continue
    c3x_apt --no-remove --fix-broken install
    c3x_apt --no-remove --reinstall install -- "${c3x_half%%=*}"
  done
  c3x_apt check || c3x_apt --no-remove --fix-broken install
} 2>/dev/null || :
