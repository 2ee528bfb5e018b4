# Each command checks the other servers itself and can run twice, so any failure is repaired by another run.
locals {
  tool = "/usr/local/sbin/postgresql-replication"
}

circuit "postgresql_switchover" {
  allow_findings = { "reliability/unguarded-command" = "The commands belong to a procedure, and do nothing where the role is already right." }

  step "member" {
    assert {
      condition = true
    }
    lifecycle {
      precondition {
        condition     = contains(keys(circuit.postgresql_switchover.hosts), var.primary)
        error_message = "The variable primary must be the name of a host of the procedure."
      }
    }
  }

  step "demote" {
    description = "stops the writes, if this is the primary"

    when = host.name != var.primary
    command {
      argv = [local.tool, "demote", var.primary]
    }
  }

  step "promote" {
    description = "becomes the primary, once it has all changes"

    when = host.name == var.primary
    command {
      argv = concat([local.tool, "promote"], var.accept_data_loss ? ["accept-data-loss"] : [])
    }
  }

  step "rejoin" {
    description = "follows the new primary, and keeps the old data directory if it needs a new copy"

    when = host.name != var.primary
    command {
      argv = [local.tool, "rejoin", var.primary]
    }
  }

  # A procedure cannot edit the configuration, so it ends with the edit to make.
  step "declare" {
    when = host.name == var.primary
    query {
      argv          = ["printf", "%s", "Set replication.primary = \"${var.primary}\", and apply. ${coalesce(step.promote.stdout, " ")}"]
      warning       = "The PostgreSQL steps are skipped until the configuration names the new primary."
      known_in_plan = false
    }
  }
}

output "primary" {
  description = "The name of the new primary."
  value       = var.primary
}
