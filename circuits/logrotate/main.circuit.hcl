locals {
  files = { for name in keys(var.logs) : name => "/etc/logrotate.d/${name}" }

  # Compression is delayed because a program may write to the newest rotated file until it reopens its log.
  directives = {
    for name, log in var.logs : name => concat(
      [log.frequency, "rotate ${log.count}"],
      log.compress ? ["compress", "delaycompress"] : ["nocompress"],
      ["missingok", "notifempty", "create"],
      log.owner == null ? [] : ["su ${log.owner} ${coalesce(log.group, log.owner)}"],
      log.directives,
      log.postrotate == null ? [] : ["sharedscripts", "postrotate\n${chomp(log.postrotate)}", "endscript"],
    )
  }

  # logrotate only compares the files that exist. This program reads all patterns from its debug output, and fails if one
  # of the module's patterns can match the same path as another pattern. Every Debian system has Perl.
  compare_patterns = <<-EOT
    sub tokens { $_[0] =~ /\[[!^]?.(?:\[:\w+:\]|[^]])*\]|\\?./g }
    sub accepts {
      my ($token, $char) = @_;
      return $token =~ s/^\\//r eq $char if $token !~ /^([*?]|\[.+)$/;
      $char ne "/" && (length $token == 1 || $char =~ ($token =~ s/^\[!/[^/r));
    }
    sub overlap {
      my @a = tokens(shift); my @b = tokens(shift); my @todo = [0, 0]; my %seen;
      while (my $next = pop @todo) {
        my ($i, $j) = @$next;
        next if $seen{"$i $j"}++;
        return 1 if $i == @a && $j == @b;
        push @todo, [$i + 1, $j] if $a[$i] eq "*";
        push @todo, [$i, $j + 1] if $b[$j] eq "*";
        push @todo, [$i + ($a[$i] ne "*"), $j + ($b[$j] ne "*")] if grep { accepts($a[$i], $_) && accepts($b[$j], $_) } map chr, 1 .. 255;
      }
      0;
    }
    $_ = join "", <STDIN>;
    die "$&\n" if /.*duplicate log entry.*/;
    my @all = map { grep defined, /"([^"]+)"|'([^']+)'|(\/\S+)/g } /^rotating pattern: (.*?)\((?:\S+ rotations|no old logs)/msg;
    for my $own (split /\n/, $ENV{PATTERNS}) {
      my $is_found;
      my ($other) = grep { ($_ ne $own || $is_found++) && overlap($own, $_) } @all or next;
      die "The patterns $own and $other can match the same log, and logrotate would then fail. Narrow the paths, or name the set after the file in /etc/logrotate.d that has the other pattern, to replace its rules.\n";
    }
  EOT
}

circuit "logrotate" {
  step "supported" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = host.facts.os.family == "debian"
        error_message = "This module only supports Debian and Debian-based distributions."
      }
    }
  }

  step "package" {
    package {
      name = "logrotate"
    }
  }

  step "config" {
    for_each = var.logs
    file {
      path          = local.files[each.key]
      content       = <<-EOT
        # Managed by Conn3x: changes by hand are reverted.
        ${join(" ", formatlist("\"%s\"", each.value.paths))} {
          ${join("\n  ", local.directives[each.key])}
        }
      EOT
      owner         = "root"
      default_mode  = "0644"
      private_group = "root"

      # The file needs the global settings, such as Ubuntu's "su root adm". The output is searched because logrotate
      # exits with status 0 after an unknown directive.
      validate = <<-EOT
        globals=$(mktemp) || exit
        trap 'rm "$globals"' EXIT
        grep -v '^include' /etc/logrotate.conf >"$globals"
        ! logrotate --debug "$globals" %s 2>&1 | grep -E '^error:|unknown option' >&2
      EOT
    }
    notify = [handler.check]
  }

  step "timer" {
    service {
      name    = "logrotate.timer"
      running = true
      enabled = true
    }
  }

  # A log that is listed in two files is only detected in the complete configuration. The check waits for all files, so
  # that one apply can move a path to another set.
  handler "check" {
    description = "checks that no log is rotated twice"

    restore_on_failure = true

    command {
      run = "logrotate --debug /etc/logrotate.conf 2>&1 | perl -e \"$PROGRAM\""
      environment = {
        PROGRAM  = local.compare_patterns
        PATTERNS = join("\n", flatten([for log in var.logs : log.paths if !contains(log.directives, "ignoreduplicates")]))
      }
    }
  }
}

output "files" {
  description = "The path of the configuration file of each log set."
  value       = local.files
}
