locals {
  # A program may print a value in another form than it was declared, so a difference only counts if a later file sets
  # the name. The values are not printed, because they may be secrets.
  compare = <<-EOT
    function normalise(name) { name = tolower(name); gsub(/-/, "_", name); sub(/^loose_/, "", name); return name }
    function canonicalise(value) {
      gsub(/^["']|["']$/, "", value)
      value = tolower(value)
      if (value ~ /^(on|true|yes)$/) return 1
      if (value ~ /^(off|false|no)$/) return 0
      if (match(value, /[kmgt]b?$/) && substr(value, 1, RSTART - 1) ~ /^[0-9]+ ?$/) return sprintf("%.0f", value * 1024 ^ index("kmgt", substr(value, RSTART, 1)))
      return value
    }
    { type = $1; sub(/^[^ ]* /, ""); name = $0; sub(/=.*/, "", name); value = canonicalise(substr($0, length(name) + 2)) }
    type == "declared" { names[++count] = name; declared[name] = value }
    type == "used" { used[normalise(name)] = value }
    type == "file" { file = $0 }
    type == "line" && split(name, words) { key = normalise(words[1]); set_in[key] = file; sub(/^(skip|enable|disable)_/, "", key); set_in[key] = file }
    END {
      for (i = 1; i <= count; i++) {
        key = normalise(names[i])
        if (!(key in used) || used[key] "" == declared[names[i]] "") continue
        sub(/.*\//, "", key)
        if (key in set_in) print names[i] " is overridden in " set_in[key] "."
      }
    }
  EOT

  list_overrides = <<-EOT
    [ -e "$DROP_IN" ] || exit 0
    later=$(sh -c "$FILES" 2>/dev/null | awk 'is_later && $0 != ENVIRON["DROP_IN"]; $0 == ENVIRON["DROP_IN"] { is_later = 1 }')
    [ -z "$later" ] || {
      printf '%s\n' "$SETTINGS" | sed 's/^/declared /'
      sh -c "$IN_USE" 2>/dev/null | awk '{ print "used", $0 }'
      printf '%s\n' "$later" | while read -r file; do
        printf 'file %s\n' "$file"
        awk '{ print "line", $0 }' "$file" 2>/dev/null
      done
    } | awk "$COMPARE"
  EOT

  # The user may not exist before the program is installed. The new session keeps that user away from root's terminal.
  as_user = var.user == "root" ? "" : "[ ! -e \"$DROP_IN\" ] || setsid -w runuser -u ${var.user} -- "
}

circuit "overrides" {
  step "compare" {
    query {
      run = "${local.as_user}sh -c \"$LIST\""
      cwd = "/"
      environment = {
        DROP_IN  = var.path
        REVISION = var.revision
        SETTINGS = join("\n", [for name, value in var.settings : "${name}=${value}" if !strcontains(value, "\n")])
        IN_USE   = var.in_use
        FILES    = var.files
        LIST     = local.list_overrides
        COMPARE  = local.compare
      }
      known_in_plan = true
    }
  }

  step "none" {
    assert {
      condition = step.compare.stdout == ""
      message   = "${join(" ", regexall(".+", step.compare.stdout))} Declare the same value, or remove the setting from that file and restart the service."
    }
  }
}

output "path" {
  description = "The path of the drop-in file."
  value       = var.path
}
