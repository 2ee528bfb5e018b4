# Converts the OpenPGP public key in the file $key to ASCII armor, and writes it to the file $held. Needs programs.sh.
# rpm requires this format, and apt expects the format to match the file extension. A binary key is recognised by its
# first byte (RFC 9580, sections 4.2 and 6.1). The CRC-24 checksum is included for older versions of rpm.

if grep -Eq '^-----BEGIN (PGP )?PUBLIC KEY' "$key"; then cat "$key" >"$held"; exit; fi
# shellcheck disable=SC2046 # The od output is deliberately split into one argument per byte.
set -- $(od -An -v -tu1 "$key")
case $1 in 152 | 153 | 154 | 198) ;; *) c3x_fail 'the file at key_url is not a public key' ;; esac
crc=$((0xb704ce))
for byte do
  crc=$((crc ^ byte << 16))
  for bit in 1 2 3 4 5 6 7 8; do crc=$((crc << 1 ^ (crc >> 23) * 0x1864cfb)); done
done
# shellcheck disable=SC2059 # The format consists of octal escapes for three bytes.
crc=$(printf "$(printf '\\%03o' $((crc >> 16)) $((crc >> 8 & 255)) $((crc & 255)))" | base64) && body=$(base64 <"$key") || exit
printf '%s\n' '-----BEGIN PGP PUBLIC KEY BLOCK-----' '' "$body" "=$crc" '-----END PGP PUBLIC KEY BLOCK-----' >"$held"
