variable "image" {}

host "web1" {
  container { image = var.image }
  groups = ["web"]
}

run "keys" {
  module { source = "./tests/keys" }
}

run "grants_access" {
  variables {
    people = {
      alice = { keys = [run.keys.public.alice], sudo = "passwordless" }
      bob   = { keys = [run.keys.public.bob], groups = ["developers"], on = ["web"] }
    }
  }

  read "alice" {
    query { run = "ssh -n -i /root/alice alice@127.0.0.1 sudo -n whoami" }
  }

  read "bob" {
    query {
      run           = "ssh -n -i /root/bob bob@127.0.0.1 'groups; sudo -n true'"
      any_exit_code = true
    }
  }

  assert { condition = read.alice.stdout == "root\n" }
  assert { condition = read.bob.stdout == "bob developers\n" && strcontains(read.bob.stderr, "password is required") }
}

run "removes_an_unlisted_key" {
  variables {
    people = {
      alice = { keys = [run.keys.public.alice], sudo = "passwordless" }
      bob   = { keys = [run.keys.public.bob], groups = ["developers"], on = ["web"] }
    }
  }

  setup "add_key" {
    command { run = "cat /root/bob.pub >>/home/alice/.ssh/authorized_keys" }
  }

  read "intruder" {
    query {
      run           = "ssh -n -o BatchMode=yes -i /root/bob alice@127.0.0.1 true"
      any_exit_code = true
    }
  }

  assert { condition = action.keys["alice"] == "update" && strcontains(read.intruder.stderr, "Permission denied") }
}

run "revokes_access" {
  variables {
    people = {
      alice = { keys = [run.keys.public.alice] }
      bob   = { keys = [run.keys.public.bob], groups = ["developers"], on = ["database"] }
    }
  }

  read "alice" {
    query {
      run           = "ssh -n -i /root/alice alice@127.0.0.1 sudo -n true"
      any_exit_code = true
    }
  }

  read "bob" {
    query { run = "id bob; ls -d /home/bob" }
  }

  assert { condition = strcontains(read.alice.stderr, "password is required") }
  assert { condition = strcontains(read.bob.stderr, "no such user") && read.bob.stdout == "/home/bob\n" }
}

run "keeps_a_home_from_the_successor" {
  variables {
    people = {
      alice = { keys = [run.keys.public.alice] }
      carol = { keys = [run.keys.public.bob], groups = ["testers"] }
    }
  }

  read "owners" {
    query { run = "stat -c %U:%G /home/bob /home/carol" }
  }

  assert { condition = read.owners.stdout == "UNKNOWN:UNKNOWN\ncarol:carol\n" }
}
