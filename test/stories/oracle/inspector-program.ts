/** @module The Python program behind the inspector. Node.js cannot read extended attributes, which include ACLs. */

/**
 * Reads requests of the form `[function, arguments…]` and writes responses, one JSON value per line. Its arguments are
 * the overlay's merged, upper and lower directories, and a regular expression for the excluded paths.
 */
export const inspectorProgram = `
import configparser, functools, hashlib, json, os, re, shutil, stat, sys, tomllib, yaml
root, upper, lower = sys.argv[1:4]
is_excluded = functools.cache(re.compile(sys.argv[4]).fullmatch)
cache, saved = {}, {}

def read(file):
    try: status = os.lstat(file)
    except (FileNotFoundError, NotADirectoryError): return None
    names = sorted(n for n in os.listxattr(file, follow_symlinks=False) if not n.startswith("trusted.overlay"))
    attributes = [(n, os.getxattr(file, n, follow_symlinks=False)) for n in names]
    content = b""
    if stat.S_ISLNK(status.st_mode): content = os.fsencode(os.readlink(file))
    if stat.S_ISREG(status.st_mode):
        with open(file, "rb") as stream: content = stream.read()
    return status.st_mode, status.st_uid, status.st_gid, attributes, content

def describe(entry):
    if entry is None: return "absent"
    mode, uid, gid, attributes, content = entry
    is_text = len(content) < 8192 and 0 not in content
    text = content.decode("latin1") if is_text else hashlib.sha1(content).hexdigest()
    return "%o %d:%d %s\\n%s" % (mode, uid, gid, ",".join(n + "=" + v.hex() for n, v in attributes), text)

@functools.cache
def describe_base(path): return describe(read(lower + path))

def walk(directory, found):
    for item in os.scandir(upper + directory):
        path = directory + "/" + item.name
        if is_excluded(path): continue
        status = item.stat(follow_symlinks=False)
        version = status.st_ino, status.st_ctime_ns, status.st_size
        if path not in cache or cache[path][0] != version: cache[path] = version, describe(read(root + path))
        # A copy-up without a change is no difference. A whiteout reads as an absent file.
        if cache[path][1] != describe_base(path): found[path] = cache[path][1]
        if not stat.S_ISDIR(status.st_mode): continue
        walk(path, found)
        if describe_base(path).startswith("4") and "trusted.overlay.opaque" in os.listxattr(item.path):
            for name in set(os.listdir(lower + path)) - set(os.listdir(root + path)): found[path + "/" + name] = "absent"
    return found

def snapshot():
    while True:
        try: return walk("", {})
        except FileNotFoundError:
            # A running program removed a file during the walk, unless the whole host is gone.
            if not os.path.isdir(upper): raise

def checkpoint():
    saved.clear()
    saved.update((path, (text, read(root + path))) for path, text in snapshot().items())

def changes():
    now = snapshot()
    paths = now.keys() | saved.keys()
    return {p: now.get(p) or describe_base(p) for p in paths if now.get(p) != saved.get(p, [None])[0]}

def original(paths): return [saved[p][0] if p in saved else describe_base(p) for p in paths]

def restore():
    for path in sorted(changes()):
        file, entry = root + path, saved[path][1] if path in saved else read(lower + path)
        parent = os.path.dirname(file)
        # A link on the host must never redirect a write to the controller's own files.
        if os.path.realpath(parent) != parent or not os.path.isdir(parent): continue
        is_directory = os.path.isdir(file) and not os.path.islink(file)
        if is_directory and not (entry and stat.S_ISDIR(entry[0])): shutil.rmtree(file)
        elif not is_directory and os.path.lexists(file): os.unlink(file)
        if entry is None: continue
        mode, uid, gid, attributes, content = entry
        if stat.S_ISLNK(mode): os.symlink(content, file)
        elif stat.S_ISDIR(mode): os.makedirs(file, exist_ok=True)
        else:
            with open(file, "wb") as stream: stream.write(content)
        os.lchown(file, uid, gid)
        if stat.S_ISLNK(mode): continue
        for name in os.listxattr(file): os.removexattr(file, name)
        os.chmod(file, stat.S_IMODE(mode))
        for name, value in attributes: os.setxattr(file, name, value)

def parse_ini(text):
    parser = configparser.ConfigParser(interpolation=None, strict=False)
    parser.optionxform = str
    parser.read_string(text)
    return {name: dict(parser[name]) for name in parser.sections()}

def parse(kind, path):
    parsers = {"ini": parse_ini, "json_value": json.loads, "toml_value": tomllib.loads, "yaml_value": yaml.safe_load}
    with open(root + path) as stream: return parsers[kind](stream.read())

for line in sys.stdin:
    name, *arguments = json.loads(line)
    try: response = {"value": globals()[name](*arguments)}
    except Exception as error: response = {"error": repr(error)}
    print(json.dumps(response, default=str), flush=True)
`;
