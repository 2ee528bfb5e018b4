output "motd_sha256" {
  description = "The SHA-256 hash of /etc/motd, keyed by host. You can refer to a step like any other resource."
  value       = { for name, file in conn3x_file.base__motd : name => nonsensitive(file.sha256) }
}
