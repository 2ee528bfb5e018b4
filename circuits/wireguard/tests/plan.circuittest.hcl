variables {
  address = "10.8.0.1/24"
}

host "debian" {
  mock {
    reads = { member = { stdout = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\n" } }
  }
}

host "twin" {
  mock {
    reads = { member = { stdout = "BBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBA=\n" } }
  }
}

host "clone" {
  mock {
    reads = { member = { stdout = "BBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBA=\n" } }
  }
}

host "invalid" {
  mock {
    reads = { member = { stdout = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAB=\n" } }
  }
}

host "injector" {
  mock {
    reads = { member = { stdout = "DDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDDA=\nPostUp = id\n" } }
  }
}

host "rocky" {
  mock { system = "rocky-9" }
}

run "lists_other_peers_but_not_the_host_itself" {
  hosts = ["debian"]
  variables {
    peers = { laptop = { public_key = "CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCA=", address = "10.8.0.9/24" } }
  }
  assert {
    condition     = strcontains(step.peers.content, "AllowedIPs = 10.8.0.9\n") && !strcontains(step.peers.content, "AAAA")
    error_message = "A peer must be allowed only its own address, and a host must not be its own peer."
  }
}

run "brackets_an_ipv6_endpoint" {
  hosts = ["debian"]
  variables {
    endpoint = "2001:db8::1"
  }
  assert {
    condition     = step.member.environment.ENDPOINT == "[2001:db8::1]:51820"
    error_message = "WireGuard requires brackets around an IPv6 endpoint."
  }
}

run "takes_addresses_and_endpoints_by_host_name" {
  hosts = ["debian"]
  variables {
    addresses = { debian = "fd00::1/64" }
    endpoints = { debian = "vpn.example.org" }
    peers     = { laptop = { public_key = "CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCA=", address = "fd00::9" } }
  }
  assert {
    condition     = strcontains(step.interface.content, "Address = fd00::1/64\n") && step.member.environment.ENDPOINT == "vpn.example.org:51820"
    error_message = "The host must use its own entries."
  }
}

run "rejects_a_host_without_an_address" {
  hosts = ["debian"]
  variables {
    address = null
  }
  expect_failures = [step.supported]
}

run "rejects_hosts_with_the_same_address" {
  hosts           = ["debian", "twin"]
  expect_failures = [step.addresses]
}

run "leaves_out_hosts_with_invalid_or_shared_keys" {
  hosts           = ["twin", "clone", "invalid", "injector"]
  expect_failures = [step.own_key] # If one of them were a peer, step.addresses would fail too.
}

run "rejects_a_host_with_the_key_of_a_peer" {
  hosts = ["debian"]
  variables {
    peers = { laptop = { public_key = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", address = "10.8.0.9" } }
  }
  expect_failures = [step.own_key]
}

run "rejects_a_peer_outside_the_network" {
  hosts = ["debian"]
  variables {
    peers = { laptop = { public_key = "CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCA=", address = "10.9.0.9" } }
  }
  expect_failures = [step.addresses]
}

run "rejects_a_peer_with_a_second_network" {
  hosts = ["debian"]
  variables {
    peers = { office = { public_key = "CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCA=", address = "10.8.0.9/32, 192.168.77.0/24" } }
  }
  expect_failures = [var.peers]
}

run "rejects_a_peer_with_a_subnet" {
  hosts = ["debian"]
  variables {
    peers = { office = { public_key = "CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCA=", address = "10.8.0.16/28" } }
  }
  expect_failures = [step.supported]
}

run "rejects_peers_that_share_a_key" {
  hosts = ["debian"]
  variables {
    peers = { for n in [8, 9] : "laptop${n}" => { public_key = "CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCA=", address = "10.8.0.${n}" } }
  }
  expect_failures = [var.peers]
}

run "rejects_a_peer_with_the_name_of_a_host" {
  hosts = ["debian"]
  variables {
    peers = { debian = { public_key = "CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCA=", address = "10.8.0.9/32" } }
  }
  expect_failures = [step.names]
}

run "rejects_invalid_values" {
  hosts = ["debian"]
  variables {
    address   = "10.8.0.1"
    endpoint  = "vpn.example.org:51820"
    interface = "wg 0"
    peers     = { laptop = { public_key = "short", address = "10.8.0.9" } }
  }
  expect_failures = [var.address, var.endpoint, var.interface, var.peers]
}

run "rejects_other_systems" {
  hosts           = ["rocky"]
  expect_failures = [step.supported]
}
