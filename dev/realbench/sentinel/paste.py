#!/usr/bin/env python3
"""paste.py CLIENTS.json BUILT_DIR: paste each client's options into the program for its library, and build the programs.

BUILT_DIR has the libraries, from addresses/clients/build.sh.
"""
import json, os, re, shutil, subprocess, sys

clients, built = json.load(open(sys.argv[1])), sys.argv[2]
sources = os.path.join(os.path.dirname(__file__), "clients")

# The program of each library, and the code that starts a client in it.
JAVA = 'new %s() {{\n%%(options)s\n}}.run("%%(label)s", args[0]);'
PROGRAMS = {
    "go-redis": ("jobs.go", 'go run("%(label)s", func(options *redis.FailoverOptions, limit *time.Duration) {\n%(options)s\n})'),
    "ioredis": ("jobs.js", 'run("%(label)s", options => {\n%(options)s\n});'),
    "redis-py": ("jobs.py", 'run("%(label)s",\n%(options)s\n)'),
    "jedis": ("JedisJobs.java", JAVA % "JedisJobs"),
    "lettuce": ("LettuceJobs.java", JAVA % "LettuceJobs"),
}
# Options that are instructions, and the code that follows them.
INSTRUCTIONS = {
    r"// use context.WithTimeout\(ctx, (.*)\) for each operation that does not block": r"*limit = \1",
    r"// set blockingSocketTimeoutMillis .* plus (\d+)": r"clientConfigBuilder.blockingSocketTimeoutMillis(4000 + \1);",
    r"// call MasterReplica.connect instead of RedisClient.connect": "usesMasterReplica = true;",
    r"// call RedisClient.connect instead of MasterReplica.connect": "usesMasterReplica = false;",
}

for library, (file, start) in PROGRAMS.items():
    code = "\n".join(start % {"label": label, "options": "\n".join(client["options"])}
                     for label, client in clients.items() if label.startswith(library + "/"))
    for instruction, followed in INSTRUCTIONS.items():
        code = re.sub(instruction, followed, code)
    with open(f"{built}/{file}", "w") as f:
        f.write(re.sub(r"(//|#) CLIENTS", lambda _: code, open(f"{sources}/{file}").read()))
shutil.copy(f"{sources}/Jobs.java", built)
shutil.copy(sys.argv[1], f"{built}/clients.json")
subprocess.run("go build -o jobs jobs.go && javac -XDstringConcat=inline -cp 'jedis/*:lettuce7/*' *Jobs.java",
               shell=True, cwd=built, check=True)
