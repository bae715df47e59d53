package io.leveret.model.settings;

import java.util.Map;
import java.util.regex.Pattern;

/** Parses settings from Erlang VM arguments: {@code -rabbit key term key term} and {@code -setcookie word}. */
final class ErlangArguments {
    private static final Pattern BEFORE_FLAG = Pattern.compile("\\s+(?=[-+][A-Za-z])");

    private ErlangArguments() {}

    /** Parses the Erlang VM arguments in the value of {@code args}, which comes from an environment variable. */
    static void read(Setting args, SettingMap target, Map<String, String> vars, SettingsReport report) {
        for (String group : BEFORE_FLAG.split(args.value().strip(), -1)) {
            String[] tokens = group.split("\\s+", -1);
            if (tokens[0].equals("-setcookie") && tokens.length == 2) {
                vars.putIfAbsent("LEVERET_SECRET", Cookie.secret(tokens[1]));
            } else if (tokens[0].equals("-proto_dist") && group.contains("_tls")) {
                report.recordClusterTlsRequest(new Setting(args.location(), tokens[0], ""));
            } else if (tokens[0].startsWith("-rabbit") || tokens[0].equals("-kernel")) {
                for (int i = 1; i < tokens.length; i += 2) {
                    Setting setting =
                            new Setting(args.location(), tokens[i], i + 1 < tokens.length ? tokens[i + 1] : "");
                    add(tokens[0].substring(1), setting, target, report);
                }
            } else {
                report.addIgnored(new Setting(args.location(), tokens[0], ""), "there is no Erlang");
            }
        }
    }

    private static void add(String application, Setting setting, SettingMap target, SettingsReport report) {
        String term = "[{" + application + ",[{" + setting.key() + "," + setting.value() + "}]}].";
        try {
            ClassicFormat.read(setting.location(), ErlangTermReader.read(term), target, report.errors());
        } catch (ErlangTermReader.TermSyntaxException e) {
            report.addError(setting, "its value is not an Erlang term without spaces. Write it into rabbitmq.conf");
        }
    }
}
