variable "image" {}

variable "container_options" {
  description = "Options for the container engine, for example to mount a package repository that has logrotate."
  type        = list(string)
  default     = []
}

variables {
  logs = {
    shop = {
      paths      = ["/var/log/shop/*.log"]
      count      = 2
      owner      = "www-data"
      postrotate = "echo reopened >>/run/shop-signals"
    }
  }
}

host "web1" {
  container {
    image   = var.image
    options = var.container_options
  }
}

run "rotates_the_logs" {
  # logrotate refuses this group-writable directory unless it runs as the owner.
  setup "logs" {
    command {
      run = <<-EOT
        install -d -o www-data -g www-data -m 0775 /var/log/shop
        for name in access error; do install -o www-data -g www-data -m 0640 /dev/null /var/log/shop/$name.log; done
      EOT
    }
  }

  read "rotated" {
    query {
      run = <<-EOT
        set -e
        cd /var/log/shop
        for week in 1 2 3; do
          echo "week $week" | tee -a access.log error.log >/dev/null
          logrotate --force /etc/logrotate.d/shop
        done
        stat -c '%n %U %a' access*
        zcat access.log.2.gz
        wc -l </run/shop-signals
        systemctl is-active logrotate.timer
      EOT
    }
  }

  assert {
    condition = read.rotated.stdout == <<-EOT
      access.log www-data 640
      access.log.1 www-data 640
      access.log.2.gz www-data 640
      week 2
      3
      active
    EOT
  }
}

run "repairs_drift" {
  setup "edit" {
    command { run = "sed -i 's/rotate 2/rotate 9/' /etc/logrotate.d/shop; systemctl disable --now logrotate.timer" }
  }

  read "rules" {
    query { run = "logrotate --debug /etc/logrotate.d/shop 2>&1" }
  }

  assert { condition = strcontains(read.rules.stdout, "(2 rotations)") }
  assert { condition = action.timer == "update" && handlers == toset(["check"]) }
}

# logrotate itself exits with status 0 after an unknown directive.
run "rejects_an_unknown_directive" {
  variables {
    logs = { shop = { paths = ["/var/log/shop/*.log"], owner = "www-data", directives = ["maxsise 1M"] } }
  }

  expect_failures = [step.config]
}

run "reports_a_log_that_a_package_already_rotates" {
  variables {
    logs = { shop = { paths = ["/var/log/dpkg.log"] } }
  }

  expect_failures = [handler.check]
}

run "accepts_patterns_that_share_no_log" {
  setup "rule" {
    command { run = "printf '/var/log/web/old.txt\\n/var/log/web/*.log {\\nmissingok\\n}\\n' >/etc/logrotate.d/web" }
  }

  variables {
    logs = { shop = { paths = ["/var/log/web/*/*.log", "/var/log/web/*.json", "/var/log/web/[!o]*.txt", "/var/log/my web/a.log"] } }
  }

  assert { condition = handlers == toset(["check"]) }
}

run "reports_a_missing_log_that_another_rule_covers" {
  variables {
    logs = { shop = { paths = ["/var/log/web/shop.access.log"] } }
  }

  expect_failures = [handler.check]
}

run "reports_patterns_of_which_neither_contains_the_other" {
  variables {
    logs = { shop = { paths = ["/var/log/w?b/shop*"] } }
  }

  expect_failures = [handler.check]
}
