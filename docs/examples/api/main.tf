# SPDX-License-Identifier: Apache-2.0
# A volume and a guest. Set TF_VAR_url, TF_VAR_token and TF_VAR_ca_file, then run tofu init and tofu apply.
terraform {
  required_providers {
    restapi = { source = "Mastercard/restapi", version = "~> 3.0" }
  }
}

variable "url" { type = string }
variable "ca_file" { type = string }
variable "token" {
  type      = string
  sensitive = true
}
variable "memory_mib" {
  type    = number
  default = 256
}

provider "restapi" {
  uri          = "${var.url}/api/v1"
  headers      = { Authorization = "Bearer ${var.token}" }
  root_ca_file = var.ca_file
  id_attribute = "name"
}

# tofu destroy deletes the data on this volume.
resource "restapi_object" "disk" {
  path                      = "/volumes/default"
  create_path               = "/volumes"
  data                      = jsonencode({ pool = "default", name = "tofu1", size = "1G", sparse = true })
  ignore_all_server_changes = true
}

# Domus deletes only a stopped guest.
resource "restapi_object" "guest" {
  path        = "/guests"
  read_path   = "/guests/{id}/definition"
  update_path = "/guests/{id}/definition"
  data = jsonencode({
    name       = "tofu1"
    memory_mib = var.memory_mib
    disks      = [{ volume = restapi_object.disk.id }]
    nics       = [{ bridge = "br0" }]
  })
}
