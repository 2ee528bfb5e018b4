variable "primary" {
  description = "The name of the host that becomes the primary."
  type        = string
  nullable    = false

  validation {
    condition     = var.primary != ""
    error_message = "The variable primary must be the name of a host."
  }
}

variable "accept_data_loss" {
  description = "Whether to promote the host although the old primary does not answer. The transactions that it has not received are lost."
  type        = bool
  default     = false
  nullable    = false
}
