//! The input that is known not to change a cluster's members, timeouts or durability.

use super::{Part, Skipped, is_listed};
use crate::file_name;
use crate::product::Product;
use crate::syntax::shell::assignment;

/// These change neither a file's content nor a variable, unless their output is redirected.
const PROGRAMS: &str = ": cat cd chgrp chmod chown cut date echo expr grep hostname id ls mkdir nslookup printf pwd sleep \
    tail true ulimit umask wait";
const SUBCOMMANDS: [(&str, &str); 6] = [
    ("consul", "catalog info kv members validate version"),
    ("docker", "logs network ps pull"),
    ("etcdctl", "auth defrag endpoint get put role user version"),
    ("podman", "logs network ps pull"),
    ("systemctl", "daemon-reload enable restart start status"),
    ("zkServer.sh", "status"),
];
/// These run their arguments unchanged. `$` is a prompt.
const WRAPPERS: &str = "$ ash bash dash docker-entrypoint.sh dumb-init env exec gosu ionice nice nohup setsid sh su su-exec \
    sudo tini";
/// The beginnings of the names of systemd's directives.
const DIRECTIVES: &str = "After Alias Also AmbientCapabilities Assert Before BindsTo CPU CapabilityBoundingSet Condition \
    ConfigurationDirectory Conflicts DefaultDependencies Description Documentation DynamicUser ExecReload ExecStop Group IO \
    Kill Limit Lock Log Memory Nice NoNewPrivileges NotifyAccess OOM OnFailure PIDFile PartOf PermissionsStartOnly \
    PrivateDevices PrivateTmp Protect ReadOnly ReadWrite RemainAfterExit Require Restart Restrict RuntimeDirectory SecureBits \
    Send Slice Standard StartLimit StateDirectory SuccessExitStatus SupplementaryGroups Syslog SystemCall Tasks Timeout Type \
    UMask User Want WorkingDirectory";
/// Those about placement and volumes are read, or are accounted for item by item.
const COMPOSE_FIELDS: &str = "cap_add cap_drop container_name cpu_shares cpus cpuset depends_on dns dns_search domainname \
    endpoint_mode expose extra_hosts healthcheck hostname init labels links logging mem_limit mem_reservation memswap_limit mode \
    name network_mode networks placement platform ports privileged pull_policy read_only resources restart restart_policy \
    rollback_config secrets security_opt shm_size stdin_open stop_grace_period stop_signal sysctls tmpfs tty ulimits \
    update_config user volumes working_dir";
/// Like [`COMPOSE_FIELDS`]; the commands of hooks and init containers are accounted for too.
const KUBERNETES_FIELDS: &str = "affinity automountServiceAccountToken dnsConfig dnsPolicy enableServiceLinks hostIPC \
    hostNetwork hostPID imagePullPolicy imagePullSecrets initContainers lifecycle livenessProbe minReadySeconds nodeSelector \
    persistentVolumeClaimRetentionPolicy podManagementPolicy preemptionPolicy priority priorityClassName \
    progressDeadlineSeconds readinessProbe replicas restartPolicy revisionHistoryLimit runtimeClassName schedulerName \
    securityContext selector serviceAccount serviceAccountName serviceName shareProcessNamespace startupProbe stdin strategy \
    subdomain terminationGracePeriodSeconds terminationMessagePath terminationMessagePolicy tolerations \
    topologySpreadConstraints updateStrategy volumeClaimTemplates volumeMounts workingDir";
const CREDENTIALS: [&str; 6] = ["CERT", "KEY", "PASSWORD", "SECRET", "TOKEN", "USER"];

pub fn is_irrelevant(skipped: &Skipped, product: Product) -> bool {
    let name = skipped.name.as_str();
    match &skipped.part {
        // A shell without arguments runs its standard input.
        Part::Command(words) if words.last().is_some_and(|last| is_listed("bash sh", file_name(last))) => false,
        Part::Command(words) => {
            let command = unwrapped(words, product);
            is_harmless_command(command)
                && has_harmless_outputs(&command.join(" "))
                && has_harmless_substitutions(&words.join(" "))
        }
        // The flags of these three are read.
        Part::Wrapper(words) => {
            unwrapped(words, product).first().is_none_or(|program| is_listed("docker java podman", file_name(program)))
        }
        Part::Directive => DIRECTIVES.split(' ').any(|known| name.starts_with(known)),
        Part::Field => name.starts_with("x-") || is_listed(COMPOSE_FIELDS, name) || is_listed(KUBERNETES_FIELDS, name),
        Part::Mount(path) => !may_configure(path.trim_end_matches('/'), product),
        Part::Secret(names) => names.iter().all(|name| CREDENTIALS.iter().any(|word| name.contains(word))),
        Part::Override(_) | Part::Other => false,
    }
}

/// A command without its leading assignments and wrappers, with their flags and the product's user.
fn unwrapped(words: &[String], product: Product) -> &[String] {
    let is_prefix = |word: &&String| {
        is_listed(WRAPPERS, file_name(word))
            || *word == "export"
            || assignment(word).is_some()
            || word.starts_with('-')
            || word.parse::<u32>().is_ok()
            || word.eq_ignore_ascii_case(product.name())
    };
    let count = words.iter().take_while(is_prefix).count();

    // The product's name is a user only after a wrapper.
    let is_program = words.first().is_some_and(|first| first.eq_ignore_ascii_case(product.name()));
    if is_program { words } else { &words[count..] }
}

fn is_harmless_command(words: &[String]) -> bool {
    let Some((program, arguments)) = words.split_first() else { return true };
    let program = file_name(program);
    let operands: Vec<&str> = arguments.iter().map(String::as_str).filter(|word| !word.starts_with('-')).collect();

    match (program, &operands[..]) {
        ("etcdctl", ["member", "list", ..] | ["snapshot", "save", ..]) => true,
        // `set -a` exports variables, and `set --` replaces the arguments.
        ("set", _) => arguments.iter().all(|word| {
            is_listed("errexit nounset pipefail xtrace", word)
                || word != "--" && word.chars().all(|char| "+-euxo".contains(char))
        }),
        ("tee", files) => files.iter().all(|path| is_harmless_output(path)),
        (_, [first, ..]) if SUBCOMMANDS.iter().any(|(name, list)| *name == program && is_listed(list, first)) => true,
        // A section of an environment file or a unit.
        (_, []) if program.starts_with('[') && program.ends_with(']') => true,
        _ => is_listed(PROGRAMS, program),
    }
}

fn has_harmless_outputs(line: &str) -> bool {
    line.split('>').skip(1).map(first_word).all(is_harmless_output)
}

fn has_harmless_substitutions(line: &str) -> bool {
    let commands = line.split("$(").skip(1).chain(line.split('`').skip(1).step_by(2));
    commands.map(first_word).all(|program| program.starts_with('(') || is_listed(PROGRAMS, program))
}

fn first_word(text: &str) -> &str {
    text.trim_start().split([' ', ')']).next().unwrap_or_default()
}

fn is_harmless_output(path: &str) -> bool {
    path.is_empty()
        || path.starts_with('&')
        || path.starts_with("/dev/")
        || path.ends_with(".log")
        || path.ends_with("/myid")
}

/// Whether the product or its image may read settings or run a script at this path.
fn may_configure(path: &str, product: Product) -> bool {
    let name = file_name(path);
    is_listed("bin conf config consul.d", name)
        || product.is_config_file(path)
        || path.contains("entrypoint")
        || [".sh", ".env", "/etcd.yaml", "/etcd.conf.yml"].iter().any(|ending| path.ends_with(ending))
}
