#!/bin/sh
# Prints everything that site.yml changes.
export LC_ALL=C
find /srv /etc/cron.d /etc/apt/sources.list.d -path /srv/lab-apt -prune -o -printf '%p %y %m %u %g %l\n' | sort
find /srv /etc/cron.d /etc/apt/sources.list.d -path /srv/lab-apt -prune -o -type f ! -path '/srv/app/*' ! -name '*.tar' -print0 | sort -z | xargs -0 tail -n +1
crontab -u root -l
crontab -u plain -l
getent passwd ann ben app
getent group team adm staff
getent shadow ben app plain cid | cut -d: -f1,2,8
passwd -S ann | cut -d' ' -f2
dpkg --get-selections
dpkg-query -W conn3x-lib
echo get example/enable | debconf-communicate
find /usr/local/bin /var/www/html -printf '%p %y %m\n' | sort
systemctl show -P ActiveState nginx
systemctl is-enabled lab-web fstrim.timer
systemctl is-active lab-web
