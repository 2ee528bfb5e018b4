variable "passwords" {
  type      = object({ admin = string, backup = string })
  sensitive = true
  ephemeral = true
}
locals {
  sites = { blog = "blog.example.org", news = "news.example.org" }
}
circuit "wordpress" {
  hosts = { web1 = { address = "192.0.2.5", user = "deploy", become = true } }
  module "firewall" {
    source = "conn3x//firewall"
    allow  = { web = { ports = [80, 443], from = ["anywhere"] } }
  }
  module "acme" {
    source       = "conn3x//acme"
    certificates = { for name, domain in local.sites : name => { dns_names = [domain] } }
  }
  step "user" {
    for_each = local.sites
    user { name = "wp_${each.key}" }
  }
  module "mariadb" {
    source    = "conn3x//mariadb"
    users     = { for name in keys(local.sites) : "wp_${name}" => { plugin = "unix_socket" } }
    databases = { for name in keys(local.sites) : name => { owner = "wp_${name}" } }
  }
  module "php" {
    source     = "conn3x//php_fpm"
    extensions = ["mysql", "gd", "curl", "mbstring", "xml", "zip"]
    settings   = { upload_max_filesize = "32M", post_max_size = "32M" }
    pools      = { for name in keys(local.sites) : name => { user = "wp_${name}" } }
  }
  step "packages" { # Without nginx and php, apt would add Apache.
    package { names = ["nginx", "php", "wordpress", "wordpress-theme-twentytwentythree"] }
  }
  step "config" {
    for_each = local.sites
    file {
      path    = "/etc/wordpress/config-${each.value}.php"
      content = <<-EOT
        <?php
        const DB_NAME = '${each.key}', DB_USER = 'wp_${each.key}', DB_PASSWORD = '', DB_CHARSET = 'utf8mb4', FS_METHOD = 'direct';
        const WP_HOME = 'https://${each.value}', WP_SITEURL = WP_HOME, WP_CONTENT_DIR = '/srv/wordpress/${each.key}/wp-content';
      EOT
    }
  }
  step "install" { # This precedes the site, because any visitor could complete the web installer.
    for_each = local.sites
    command {
      secret_environment = { PASSWORD = var.passwords.admin }
      creates            = "/srv/wordpress/${each.key}"
      run                = <<-EOT
        HTTP_HOST=${each.value} runuser -u wp_${each.key} -- php -r 'const WP_INSTALLING = true; require "/usr/share/wordpress/wp-load.php";
          require ABSPATH . "wp-admin/includes/upgrade.php";
          is_blog_installed() || wp_install("${each.key}", "admin", "admin@${each.value}", true, "", wp_slash(getenv("PASSWORD")));' &&
        mariadb ${each.key} -e 'SELECT ID FROM wp_users' && install -d /srv/wordpress/${each.key} && cd /srv/wordpress/${each.key} &&
        cp -R /var/lib/wordpress/wp-content . && find wp-content ! -type l -exec chown wp_${each.key}: {} +
      EOT
    }
  }
  module "nginx" {
    source = "conn3x//nginx"
    sites = { for name, domain in local.sites : name => {
      names         = [domain]
      root          = "/usr/share/wordpress"
      php           = module.php.sockets[name]
      tls           = module.acme.files[name]
      max_body_size = "32m"
      locations     = { "~ ^/wp-content/(?!.*\\.php)" = "root /srv/wordpress/${name}; disable_symlinks if_not_owner;" }
    } }
  }
  module "backup" {
    source     = "conn3x//backup"
    repository = "/var/backups/restic"
    password   = var.passwords.backup
    before     = "umask 077 && mariadb-dump --all-databases --single-transaction >/var/backups/mariadb.sql"
    paths      = ["/var/backups/mariadb.sql", "/srv/wordpress"]
  }
}
