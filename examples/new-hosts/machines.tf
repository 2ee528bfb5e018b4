variable "hosts" {
  description = "The addresses of the new machines, keyed by name."
  type        = map(string)
  default     = { web1 = "192.0.2.5", web2 = "192.0.2.6" }
}

# This is a placeholder for a resource such as aws_instance or hcloud_server. Like the address of a real machine, its
# output is unknown until the resource is created.
resource "terraform_data" "machine" {
  for_each = var.hosts
  input    = each.value
}
