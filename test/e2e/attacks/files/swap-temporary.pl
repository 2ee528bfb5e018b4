# Runs during an apply. Replaces each temporary file and backup file with a link to the victim as soon as it appears.
# Usage: perl swap-temporary.pl DIRECTORY VICTIM STOP. Runs until the file STOP exists.
use strict;
my ($directory, $victim, $stop) = @ARGV;
chdir $directory or die;
until (-e $stop) {
  opendir my $all, "." or die;
  for my $name (readdir $all) {
    next if $name !~ /^\.conn3x-|~$/ || -l $name;
    rename $name, "taken" and symlink $victim, $name;
  }
  closedir $all;
}
