variable "image" {}

variables {
  idle_minutes  = 30
  max_processes = 2000
}

host "web1" {
  container { image = var.image }
}

run "restricts_users" {
  setup "packages" {
    package { names = ["cron", "sudo"] }
  }

  setup "alice" {
    user { name = "alice" }
  }

  # The mode of home directories only applies to accounts that are created after the apply.
  read "login" {
    query {
      run = <<-EOT
        id bob >/dev/null 2>&1 || useradd --create-home --shell /bin/bash bob
        su --login bob --command 'umask; ulimit -Hu; echo $TMOUT; stat -c %a .'
      EOT
    }
  }

  read "refusals" {
    query {
      run           = "exec 2>&1; runuser -u alice -- crontab -l; runuser -u alice -- su daemon </dev/null"
      any_exit_code = true
    }
  }

  assert { condition = read.login.stdout == "0027\n2000\n1800\n700\n" }
  assert { condition = can(regex("(?s)not allowed.*su: Permission denied", read.refusals.stdout)) }
}

run "repairs_drift" {
  setup "allow_alice" {
    command { run = "echo alice >>/etc/cron.allow" }
  }

  read "crontab" {
    query {
      run           = "runuser -u alice -- crontab -l"
      any_exit_code = true
    }
  }

  assert { condition = action.cron == "update" && strcontains(read.crontab.stderr, "not allowed") }
}

run "allows_a_listed_user_to_use_cron" {
  variables {
    cron_users = ["alice"]
  }

  read "crontab" {
    query {
      run           = "runuser -u alice -- crontab -l"
      any_exit_code = true
    }
  }

  assert { condition = read.crontab.stderr == "no crontab for alice" }
}
