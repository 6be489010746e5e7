variable "name" {
  description = "The name of the Helm release, which is also the prefix of its services and jobs."
  type        = string
  default     = "parvi"

  validation {
    condition     = can(regex("^[a-z]([-a-z0-9]{0,44}[a-z0-9])?$", var.name))
    error_message = "name must start with a letter, contain only lower-case letters, digits and hyphens, and have at most 46 characters."
  }
}

variable "namespace" {
  description = "The namespace, which must contain the secrets in store.secrets."
  type        = string
  default     = "default"
}

variable "create_namespace" {
  description = "Whether to create the namespace if it is missing. Requires the permission to create namespaces in any case."
  type        = bool
  default     = false
}

variable "chart" {
  description = "The path or URL of the chart. Default: the chart of this repository."
  type        = string
  default     = null
}

variable "replicas" {
  description = "The number of nodes. Three tolerate the loss of one."
  type        = number
  default     = 3

  validation {
    condition     = var.replicas >= 1 && floor(var.replicas) == var.replicas
    error_message = "replicas must be an integer of at least 1."
  }

  validation {
    condition     = var.replicas <= 1 || var.store.url != "" || anytrue([for key in ["replicas", "store", "cassandra"] : can(var.values[key])])
    error_message = "replicas is ${var.replicas}, but store.url is empty: the embedded store is on the volume of one pod. Set store.url, or replicas to 1."
  }
}

variable "image" {
  description = "The image of the nodes. The default tag is the chart's appVersion."
  type = object({
    repository = string
    tag        = optional(string, "")
  })

  validation {
    condition     = can(regex("^([^/]+/)*[^/:@]+$", var.image.repository))
    error_message = "image.repository must be a name without a tag, such as registry.example/parvi. Set the tag as image.tag."
  }
}

variable "store" {
  description = <<-EOT
    The event store: cassandra://host:9042/keyspace or postgres://host:5432/database. Default: the embedded store on a volume, for one node.
    secrets are environment variables with credentials, each from a key of a Kubernetes secret. Terraform does not read their values.
  EOT
  type = object({
    url     = optional(string, "")
    secrets = optional(map(object({ name = string, key = string })), {})
  })
  default = {}

  validation {
    condition     = can(regex("^$|^(cassandra|postgres|postgresql)://", var.store.url))
    error_message = "store.url must start with cassandra:// or postgres://."
  }

  validation {
    condition     = alltrue([for variable in keys(var.store.secrets) : can(regex("^[A-Z][A-Z0-9_]*$", variable))])
    error_message = "store.secrets must name environment variables, such as PARVI_PERSISTENCE_CASSANDRA_PASSWORD."
  }
}

variable "settings" {
  description = "Settings of Parvi, such as { \"parvi.sharding.passivate-after\" = \"10m\" }. See docs/reference/settings.md."
  type        = any
  default     = {}

  validation {
    condition     = alltrue([for key in keys(var.settings) : can(regex("^[a-z]+(\\.[a-z0-9-]+)+$", key))])
    error_message = "settings must have complete keys, such as \"parvi.sharding.passivate-after\"."
  }
}

variable "resources" {
  description = "The resource requests of each node. The memory is also the limit."
  type = object({
    cpu    = optional(string, "1")
    memory = optional(string, "2Gi")
  })
  default = {}

  validation {
    condition     = can(regex("^[0-9]+(Mi|Gi)$", var.resources.memory))
    error_message = "resources.memory must be in Mi or Gi, such as 2Gi."
  }
}

variable "service" {
  description = "The service for clients."
  type = object({
    type        = optional(string, "ClusterIP")
    annotations = optional(map(string), {})
  })
  default = {}

  validation {
    condition     = contains(["ClusterIP", "NodePort", "LoadBalancer"], var.service.type)
    error_message = "service.type must be ClusterIP, NodePort or LoadBalancer."
  }
}

variable "tls" {
  description = <<-EOT
    Secrets with tls.key, tls.crt and ca.crt: for the client port, for the management port, and for the traffic between nodes. Default: no TLS.
    Stop all nodes before you set or remove management or nodes.
  EOT
  type = object({
    clients    = optional(string, "")
    management = optional(string, "")
    nodes      = optional(string, "")
  })
  default = {}
}

variable "sign_in" {
  description = <<-EOT
    Who may use the client port and the management port: principals with a token of the issuer (OpenID Connect) for one of the audiences, or with one of the
    tokens in a secret, under the key "tokens". Without either, settings must accept the risks open-client-port and open-management-port
    in "parvi.node.accepted-risks". With sign-in, set tls.nodes too, or accept open-cluster-port.
  EOT
  type = object({
    issuer   = optional(string, "")
    audience = optional(list(string), [])
    tokens   = optional(string, "")
  })
  default = {}

  validation {
    condition     = var.sign_in.issuer == "" || length(var.sign_in.audience) > 0
    error_message = "sign_in.audience must not be empty: tokens for other services of the issuer would be accepted."
  }
}

variable "network_policy" {
  description = <<-EOT
    The allowed peers, as in a NetworkPolicy, such as { ipBlock = { cidr = "10.0.0.0/8" } }. clients may send requests (default: every pod of the namespace).
    management may reach the management port (default: only the nodes and the kubelet).
  EOT
  type = object({
    enabled    = optional(bool, true)
    clients    = optional(any, [])
    management = optional(any, [])
  })
  default = {}
}

variable "values" {
  description = "Other values of the chart, such as { entities = { configMap = { name = \"jars\" } } }. They override the variables above."
  type        = any
  default     = {}
}

variable "timeout" {
  description = "The maximum number of seconds until the nodes are ready."
  type        = number
  default     = 600
}
