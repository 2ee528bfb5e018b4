variable "image" {}

variables {
  reboot_windows = [{ start = "Tue 04:00", on = ["canary"] }, { start = "Thu 04:00" }]
}

host "web1" {
  container { image = var.image }
  groups = ["web"]
}

run "schedules_security_upgrades_only" {
  # Version 1 of the package "shop" is installed, and a repository with the origin "Shop" offers version 2.
  setup "repository" {
    command {
      run = <<-EOT
        set -e
        mkdir -p /srv/shop/package/DEBIAN
        cd /srv/shop
        for version in 1 2; do
          printf 'Package: shop\nVersion: %s\nArchitecture: all\nMaintainer: Shop\nDescription: Shop\n' $version >package/DEBIAN/control
          dpkg-deb --build package $version.deb
        done
        dpkg --install 1.deb
        sha256() { sha256sum $1 | cut -d' ' -f1; }
        { dpkg-deb --field 2.deb; printf 'Filename: ./2.deb\nSize: %s\nSHA256: %s\n' $(stat -c %s 2.deb) $(sha256 2.deb); } >Packages
        printf 'Origin: Shop\nDate: %s\nSHA256:\n %s %s Packages\n' "$(date -Ru)" $(sha256 Packages) $(stat -c %s Packages) >Release
        echo 'deb [trusted=yes] file:/srv/shop ./' >/etc/apt/sources.list.d/shop.list
        apt-get update
      EOT
    }
  }

  # The timers must not upgrade or reboot the host during the test, whatever the time of day.
  setup "disarm" {
    command {
      run = <<-EOT
        for unit in apt-daily apt-daily-upgrade reboot-window; do
          mkdir -p /run/systemd/system/$unit.service.d
          printf '[Unit]\nConditionPathExists=/nonexistent\n' >/run/systemd/system/$unit.service.d/test.conf
        done
        systemctl daemon-reload
      EOT
    }
  }

  read "timers" {
    query { run = "systemctl show apt-daily-upgrade.timer reboot-window.timer -p TimersCalendar -p ActiveState" }
  }

  read "version" {
    query {
      run     = "unattended-upgrade >&2 && dpkg-query --show shop"
      timeout = 300
    }
  }

  assert { condition = can(regex("(?s) 02:00:00 .*=active.*OnCalendar=Thu .*=active", read.timers.stdout)) }
  assert { condition = read.version.stdout == "shop\t1\n" }
}

run "repairs_drift" {
  setup "disable" {
    command { run = "systemctl disable --now apt-daily-upgrade.timer" }
  }

  read "timer" {
    query { run = "systemctl is-active apt-daily-upgrade.timer; systemctl is-enabled apt-daily-upgrade.timer" }
  }

  assert { condition = action.timers["apt-daily-upgrade.timer"] == "update" && read.timer.stdout == "active\nenabled\n" }
}

run "upgrades_from_another_origin_and_moves_the_window" {
  variables {
    origins        = ["origin=Shop"]
    reboot_windows = [{ start = "Tue 04:00", on = ["web"] }, { start = "Thu 04:00" }]
  }

  read "window" {
    query { run = "systemctl show reboot-window.timer -p TimersCalendar" }
  }

  read "version" {
    query {
      run     = "unattended-upgrade >&2 && dpkg-query --show shop"
      timeout = 300
    }
  }

  assert { condition = strcontains(read.window.stdout, "OnCalendar=Tue ") }
  assert { condition = read.version.stdout == "shop\t2\n" }
}
