locals {
  chart = coalesce(var.chart, "${path.module}/../helm/parvi")
  files = [for file in fileset(local.chart, "**") : filesha1("${local.chart}/${file}")]
}

resource "helm_release" "parvi" {
  name             = var.name
  namespace        = var.namespace
  create_namespace = var.create_namespace
  chart            = local.chart
  timeout          = var.timeout
  # Makes Terraform notice changes of the chart within the same version.
  description = "Chart ${substr(sha1(join("", local.files)), 0, 8)}"
  # Refuses invalid values during the plan.
  lint = true

  # The second element overrides the first, key by key.
  values = [
    yamlencode({
      replicas      = var.replicas
      image         = var.image
      store         = var.store
      settings      = var.settings
      resources     = var.resources
      service       = var.service
      tls           = var.tls
      signIn        = var.sign_in
      networkPolicy = var.network_policy
    }),
    yamlencode(var.values),
  ]
}
