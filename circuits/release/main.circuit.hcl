locals {
  directory = "${var.path}/releases/${var.release}"

  # The names of packages and the version are not secret, even if a URL or the migration command is.
  packages = nonsensitive(compact([
    var.git == null ? "" : "git",
    try(var.archive.url, null) == null && var.health_check.http == null ? "" : "curl",
    can(regex("\\.zip($|\\?)", coalesce(var.archive.url, var.archive.source))) ? "unzip" : "",
  ]))

  # A host that joins later has no record of the migration, so the records of all hosts count. A host that has never been
  # applied because of -limit or a condition has no records.
  is_migrated = anytrue([
    for files in conn3x_release_directory.release__files : files.applied == false ? false : try(contains(files.migrated, var.release), false)
  ])

  # An adopted release has been running, so it needs no migration. This is unknown while a host has not been read.
  is_adopted = anytrue([for files in conn3x_release_directory.release__files : try(files.adopted == true, false)])
}

circuit "release" {
  step "package" {
    for_each = toset(local.packages)
    package {
      name = each.key
    }
  }

  step "files" {
    release_directory {
      path                 = var.path
      version              = var.release
      url                  = try(var.archive.url, null)
      source               = try(var.archive.source, null)
      checksum             = try(var.archive.checksum, null)
      checksum_url         = try(var.archive.checksum_url, null)
      strip                = try(var.archive.strip, null)
      exclude              = try(var.archive.exclude, null)
      allow_external_links = try(var.archive.allow_external_links, null)
      ca_file              = try(var.archive.ca_file, null)
      proxy                = try(var.archive.proxy, null)
      authorization        = var.authorization
      proxy_login          = var.proxy_login
      login_user           = try(var.git.login_user, null)
      login_password       = var.git_password
      repository           = try(var.git.url, null)
      ref                  = try(var.git.ref, null)
      ssh_key_file         = try(var.git.ssh_key_file, null)
      signed_by            = try(var.git.signed_by, null)
      owner                = var.owner
      shared               = concat(var.shared_directories, var.shared_files)
      shared_directories   = var.shared_directories
      build                = var.build
      environment          = var.environment
      secret_environment   = var.secret_environment
      timeout              = var.timeout
    }
  }

  # Each release has its own instance of this step, which runs again if all hosts are rebuilt. The command checks the
  # record again, in case the plan did not read the host.
  step "migrate" {
    run_once = true
    for_each = toset(nonsensitive(var.migrate == null) ? [] : [var.release])
    when     = !local.is_migrated && step.files.adopted != true
    command {
      run                = <<-EOT
        # migration of ${var.release}
        if grep -sqxF ${var.release} ../.conn3x/migrated; then exit; fi
        set -e
        ${coalesce(var.migrate, ":")}
      EOT
      cwd                = local.directory
      user               = var.owner
      environment        = var.environment
      secret_environment = var.secret_environment
      timeout            = var.timeout
      triggers           = { release = var.release }

      # A false live condition keeps the plan empty after the migration. A true one would repeat it until a refresh.
      live_when = local.is_migrated || step.files.adopted == true
    }
  }

  # The build ID also restarts the service if the current release was deleted from the host and has been built again.
  # The command runs as the owner, because a user may control the directory.
  step "record" {
    description = "records that the release is migrated"

    # An adopted release is already recorded and running, so this step must not restart it.
    when = step.files.adopted != true

    command {
      run  = "grep -sqxF ${var.release} migrated || echo ${var.release} >>migrated"
      cwd  = "${var.path}/releases/.conn3x"
      user = var.owner
      triggers = {
        build = step.files.build_id
        # This value stays unknown if the first host fails before or in the migration, which stops the other hosts too.
        # During a rollout, is_migrated is unknown until the last host has its files, so one true element must suffice.
        # The precondition rejects a skipped migration during the plan, unless a host has a record of it.
        migrated = anytrue([
          var.migrate == null,
          local.is_migrated,
          try(step.migrate[var.release].ran == true, false),
          try(step.migrate[var.release].skipped == true, false),
        ])
      }
    }
    notify = [handler.restart]
    lifecycle {
      precondition {
        condition     = anytrue([var.migrate == null, local.is_migrated, local.is_adopted, try(step.migrate[var.release].ran == true, false)])
        error_message = "The migration of release ${var.release} has not run, so ${host.name} cannot switch to it. The migration runs on the host of the circuit's run_once steps, usually the first one, so enable the module there. If that host is down or excluded, pass -run-once-on=${host.name}."
      }
    }
  }

  # An adopted release keeps the link that it has, which may be absolute.
  step "current" {
    when = step.files.adopted != true
    link {
      path   = "${var.path}/current"
      target = "releases/${var.release}"
    }
    notify    = [handler.restart]
    on_remove = "keep"
    lifecycle {
      # The reference makes -exclude skip this step along with the migration.
      precondition {
        condition     = step.record.ran != false
        error_message = "Release ${var.release} has not been recorded on ${host.name}."
      }
    }
  }

  step "service" {
    when = var.service != null
    service {
      name    = coalesce(var.service, "none")
      running = true
    }
    notify = [handler.restart]
  }

  handler "restart" {
    when   = var.service != null
    expose = true

    # The previous release may not suit a schema that another host or an earlier apply has migrated.
    restore_on_failure = false

    service {
      name   = coalesce(var.service, "none")
      action = var.service_action
    }
    verify {
      wait_for {
        http    = var.health_check.http
        port    = var.health_check.port
        command = var.health_check.command
        user    = var.owner
        timeout = var.health_check.timeout
      }
    }
  }

  # Without a service, there is no restart that could verify the release.
  step "healthy" {
    when       = var.service == null
    depends_on = [handler.restart]
    wait_for {
      http     = var.health_check.http
      port     = var.health_check.port
      command  = var.health_check.command
      user     = var.owner
      timeout  = var.health_check.timeout
      triggers = { record = step.record.revision, current = step.current.revision }
    }
  }

  step "prune" {
    release_retention {
      path    = var.path
      version = var.release
      keep    = var.keep
    }
    lifecycle {
      # The reference makes -exclude skip this step along with the migration.
      precondition {
        condition     = step.record.ran != false
        error_message = "Release ${var.release} has not been recorded on ${host.name}."
      }
    }
  }
}

output "current" {
  description = "The path of the link to the current release."
  value       = "${var.path}/current"
}

output "directory" {
  description = "The path of the deployed release."
  value       = local.directory
}

output "shared" {
  description = "The path of the directory that contains the shared directories and files."
  value       = "${var.path}/shared"
}
