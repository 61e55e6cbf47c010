#!/bin/sh
# An empty volume gets WordPress, with settings that read the variables WORDPRESS_*.
set -eu
[ "$1" = apache2-foreground ] || exec "$@"

if [ ! -e wp-config.php ]; then
  cp -a /usr/src/wordpress/. .
  cat >wp-config.php <<'PHP'
<?php
foreach (['DB_HOST', 'DB_NAME', 'DB_USER', 'DB_PASSWORD'] as $setting) {
    define($setting, getenv("WORDPRESS_$setting"));
}
$table_prefix = getenv('WORDPRESS_TABLE_PREFIX') ?: 'wp_';
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') {
    $_SERVER['HTTPS'] = 'on';
}
eval(getenv('WORDPRESS_CONFIG_EXTRA') ?: '');
require ABSPATH . 'wp-settings.php';
PHP
fi

for extension in mysqlnd mysqli gd ctype fileinfo iconv exif tokenizer; do
  echo "extension=$extension"
done >/etc/php.ini
echo zend_extension=opcache >>/etc/php.ini

for module in mpm_prefork authz_core dir mime; do
  echo "LoadModule ${module}_module /usr/lib/apache2/modules/mod_$module.so"
done >/etc/apache.conf
cat >>/etc/apache.conf <<CONF
LoadModule php_module $(echo /usr/lib/apache2/modules/libphp*.so)
PHPIniDir /etc/php.ini
ServerName localhost
Listen 80
User www-data
Group www-data
PidFile /tmp/apache.pid
ErrorLog /dev/stderr
TypesConfig /etc/mime.types
DocumentRoot /var/www/html
DirectoryIndex index.php
AddHandler application/x-httpd-php .php
CONF
rm -f /tmp/apache.pid
exec apache2 -d /tmp -f /etc/apache.conf -DFOREGROUND
