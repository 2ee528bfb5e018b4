/** The values of `ansible_distribution` for each value of `ansible_os_family` that Conn3x supports. Source: ansible-core 2.22. */
export const distributionsByFamily: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    Debian:
      "Debian,Ubuntu,Raspbian,Neon,KDE neon,Linux Mint,SteamOS,Devuan,Kali,Cumulus Linux,Pop!_OS,Parrot,Pardus GNU/Linux,Uos,Deepin,OSMC,Linux Mint Debian Edition,Univention Corporate Server",
    RedHat:
      "RedHat,RHEL,Fedora,CentOS,Scientific,SLC,Ascendos,CloudLinux,PSBM,OracleLinux,OVS,OEL,Amazon,Amzn,Virtuozzo,XenServer,Alibaba,EulerOS,openEuler,AlmaLinux,Rocky,TencentOS,EuroLinux,Kylin Linux Advanced Server,MIRACLE,UnionTech",
    Suse: "SuSE,SLES,SLED,openSUSE,openSUSE Tumbleweed,SLES_SAP,SUSE_LINUX,openSUSE Leap,ALP-Dolomite,SL-Micro,openSUSE MicroOS",
    Archlinux: "Archlinux,Antergos,Manjaro",
    Alpine: "Alpine",
  }).map(([family, names]) => [family, names.split(",")]),
);
