/** @module Lists the paths that snapshots ignore. Snapshots also ignore all timestamps. */

/** Regular expressions for whole paths, with the reason for each. A directory is ignored with its contents. */
export const exclusions: Readonly<Record<string, string>> = {
  "/var/log|/var/lib/(systemd|sudo)": "Logins and services write logs and time stamps.",
  "/var/(lib|tmp)/conn3x-changes.*": "External engines record each change on the host (rule C19).",
  "/var/(lib|tmp)/conn3x-copies.*": "Hosts keep copies of content that Conn3x did not write (rule P9).",
  "/var/cache|/root/\\.cache|/etc/ld\\.so\\.cache|.*/__pycache__": "Caches are rebuilt on demand.",
  "/(tmp|run|proc|sys|dev)|/var/tmp/systemd-private-.*":
    "These are mount points and the private directories of services.",
  "/etc/((passwd|group|shadow|gshadow|subuid|subgid)-|\\.pwd\\.lock)":
    "The shadow tools keep backups and a lock.",
  "/var/lib/dpkg/(.*-old|lock.*|triggers)|/var/lib/apt/(lists|periodic)":
    "dpkg and apt keep backups, locks and indexes.",
  "/var/lib/(postgresql|mysql)": "The servers write continuously, so the themes compare their catalogues.",
  "/var/lib/(containers|flatpak)|/etc/containers/networks|/root/\\.local":
    "Podman and Flatpak keep private stores and locks, so the themes compare their listings.",
  ".*/\\.git/(index|FETCH_HEAD|logs)": "Git refreshes these files when it reads a repository.",
};
