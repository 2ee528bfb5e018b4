# Runs during an apply. Briefly replaces each managed file with a link to the victim or with a directory, and then restores it.
# Usage: perl swap-final.pl DIRECTORY VICTIM STOP. Runs until the file STOP exists.
use strict;
my ($directory, $victim, $stop) = @ARGV;
chdir $directory or die;
until (-e $stop) {
  opendir my $all, "." or die;
  for my $name (grep { /^app-[a-z]+-\d+$/ } readdir $all) {
    rename $name, "kept" or next;
    if (rand() < 0.8) { symlink $victim, $name } else { mkdir $name }
    select undef, undef, undef, 0.001;
    unlink $name or rmdir $name;
    rename "kept", $name;
  }
  closedir $all;
}
