# Finds the files that refer to an account that is about to be deleted. Needs c3x_section from query-output-sections.ts.

# c3x_print_references USER UID GROUP
# Prints sections of paths. "override" has those in dpkg-statoverride(1), "jobs" the files of the user's cron and at jobs,
# "shared" the cron files with jobs of this and another user, and "other" any other configuration. Each argument may be empty.
c3x_print_references() {
  c3x_section override
  awk -v user="$1" -v group="$3" '$1 == user || $2 == group { sub(/^[^\/]*/, ""); print }' /var/lib/dpkg/statoverride 2>/dev/null
  if [ -n "$1" ]; then
    c3x_section jobs
    for c3x_file in /var/spool/cron/crontabs /var/spool/cron/tabs /var/spool/cron; do [ ! -f "$c3x_file/$1" ] || echo "$c3x_file/$1"; done
    [ -z "$2" ] || find /var/spool/cron/atjobs /var/spool/at -maxdepth 1 -type f ! -name '.*' -user "$2" 2>/dev/null
    # The program reads the files itself, because awk may stop at one that it cannot open.
    for c3x_file in /etc/crontab /etc/cron.d/*; do [ ! -f "$c3x_file" ] || printf '%s\n' "$c3x_file"; done | awk -v user="$1" '{
      file = $0; own = others = 0
      while ((getline <file) > 0) if ($1 ~ /^[-@*0-9]/) { if (($1 ~ /^-?@/ ? $2 : $6) == user) own = 1; else others = 1 }
      close(file)
      if (own) print (others ? "shared " : "other ") file
    }' | while read -r c3x_kind c3x_file; do c3x_section "$c3x_kind"; printf '%s\n' "$c3x_file"; done
  fi
  c3x_section other
  # A slash stands for an empty name, because no account has it.
  c3x_u=$(printf %s "${1:-/}" | sed 's/[.$]/[&]/g') c3x_g=$(printf %s "${3:-/}" | sed 's/[.$]/[&]/g') c3x_s='[[:space:]]'
  grep -Els "^([^#=]*[[:space:],])?($c3x_u|[%:]$c3x_g)([[:space:],]|\$)" /etc/sudoers /etc/sudoers.d/* /etc/doas.conf </dev/null
  grep -Els "^((Socket)?User=$c3x_u|(Socket)?Group=$c3x_g)$c3x_s*\$" /etc/systemd/system/*.* /etc/systemd/system/*.d/*.conf \
    /usr/lib/systemd/system/*.service /usr/lib/systemd/system/*.socket </dev/null
  grep -Els "^$c3x_s*(su|create($c3x_s+[0-7]+)?)$c3x_s+($c3x_u|[^[:space:]]+$c3x_s+$c3x_g)($c3x_s|\$)" /etc/logrotate.d/* </dev/null
  return 0
}
