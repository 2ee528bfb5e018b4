# Runs as the attacker and swaps pairs of paths as fast as possible until the file "stop" exists. Each line of standard input holds
# one pair. It uses renameat2(2) with RENAME_EXCHANGE, so both paths exist at all times.
my @pairs = map { chomp; [split / /] } <STDIN>;
my ($turn, $began) = (0, time);
until (-e "stop" or time - $began > 300) {
  for (@pairs) { syscall(316, -100, $_->[0], -100, $_->[1], 2) }
  $turn++;
}
print "$turn\n";
