variables {
  logs = { shop = { paths = ["/var/log/shop/*.log"] } }
}

host "debian" {
  mock { system = "debian-12" }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "keeps_four_compressed_weeks_by_default" {
  hosts = ["debian"]

  assert {
    condition = step.config["shop"].content == <<-EOT
      # Managed by Conn3x: changes by hand are reverted.
      "/var/log/shop/*.log" {
        weekly
        rotate 4
        compress
        delaycompress
        missingok
        notifempty
        create
      }
    EOT
  }

  assert { condition = output.files["shop"] == "/etc/logrotate.d/shop" }
}

run "renders_every_attribute" {
  hosts = ["debian"]

  variables {
    logs = {
      shop = {
        paths      = ["/srv/shop/a.log", "/srv/my shop/b.log"]
        frequency  = "daily"
        count      = 14
        compress   = false
        owner      = "shop"
        group      = "adm"
        directives = ["maxsize 100M"]
        postrotate = "systemctl reload shop\n"
      }
    }
  }

  assert {
    condition = step.config["shop"].content == <<-EOT
      # Managed by Conn3x: changes by hand are reverted.
      "/srv/shop/a.log" "/srv/my shop/b.log" {
        daily
        rotate 14
        nocompress
        missingok
        notifempty
        create
        su shop adm
        maxsize 100M
        sharedscripts
        postrotate
      systemctl reload shop
        endscript
      }
    EOT
  }
}

run "rejects_a_name_that_logrotate_ignores" {
  hosts = ["debian"]
  variables {
    logs = { "shop.disabled" = { paths = ["/var/log/shop.log"] } }
  }
  expect_failures = [var.logs]
}

run "rejects_a_relative_path" {
  hosts = ["debian"]
  variables {
    logs = { shop = { paths = ["shop.log"] } }
  }
  expect_failures = [var.logs]
}

run "rejects_a_frequency_that_the_timer_cannot_meet" {
  hosts = ["debian"]
  variables {
    logs = { shop = { paths = ["/var/log/shop.log"], frequency = "hourly" } }
  }
  expect_failures = [var.logs]
}

run "rejects_a_negative_count" {
  hosts = ["debian"]
  variables {
    logs = { shop = { paths = ["/var/log/shop.log"], count = -1 } }
  }
  expect_failures = [var.logs]
}

run "rejects_a_group_without_an_owner" {
  hosts = ["debian"]
  variables {
    logs = { shop = { paths = ["/var/log/shop.log"], group = "adm" } }
  }
  expect_failures = [var.logs]
}

run "rejects_other_distributions" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
