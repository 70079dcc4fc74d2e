// SPDX-License-Identifier: Apache-2.0
// Files, documents and lists. resource_reader.cpp reads what they contain.
#include "cli/commands/settings/file_reader.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/settings/resource_reader.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli::settings {
namespace {

std::string whole_file(const std::string& path, const interrupts& interrupted) {
  input_file file(path, interrupted.stop());
  std::string text;
  char piece[16384];
  while (const std::size_t size = file.read(piece, sizeof piece)) {
    text.append(piece, size);
    if (text.size() > file_bytes_max)
      throw usage_error(file.name() + " exceeds the limit of 32 MiB; split it into several files");
  }
  if (file.stopped()) throw error(client_errc::closed);
  return text;
}

void check_line(std::string_view line, const origin& where) {
  if (std::ranges::any_of(line, [](unsigned char each) { return each < ' ' && each != '\t'; }))
    reject(where, "control characters are not allowed; the file must be text in UTF-8");
  const std::string_view content = trimmed_front(line.substr(0, line.find(" #")), " \t");
  if (content.starts_with('#')) return;
  // Text that was copied from a page has these, and the parser would blame something else.
  if (line.starts_with("```")) reject(where, "this is Markdown; remove the lines with ```");
  if (content.starts_with("\xC2\xA0") || content.find(":\xC2\xA0") != std::string_view::npos)
    reject(where, "a no-break space is not white space in YAML; replace it with a space");
  // In quotes, a placeholder is valid YAML, and would become part of a name.
  if (content.find("{{") != std::string_view::npos || content.find("{%") != std::string_view::npos)
    reject(where, "templates are not supported; render the file first");
}

/// Ends all lines with a line feed, and removes the byte-order marks that concatenated files have.
std::string checked_lines(std::string_view text, std::string_view file) {
  std::string out;
  for (origin where{file, 1}; !text.empty(); ++where.line) {
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    check_line(line, where);
    out.append(line) += '\n';
    text.remove_prefix(line.size());
    if (text.starts_with('\r')) text.remove_prefix(1);
    if (text.starts_with('\n')) text.remove_prefix(1);
  }
  return out;
}

dialect dialect_of(const yaml_field& api_version) {
  const std::string text = api_version.text();
  for (const std::string version : {"v1", "v1beta1", "v1beta2"}) {
    if (text == "kafka.jikkou.io/" + version) return dialect::jikkou;
    if (text == "kafka.strimzi.io/" + version) return dialect::strimzi;
  }
  api_version.reject_value("supported; expected kafka.jikkou.io or kafka.strimzi.io with /v1, /v1beta1 or /v1beta2");
}

/// Whether the annotations let tools manage the resource. Rejects those that ask for something else than applying it.
bool is_managed(const yaml_field& metadata) {
  for (const yaml_field& each : metadata["annotations"].members()) {
    const std::string key = each.key();
    const auto is_on = [&each] {
      const std::string word = to_lower(each.text());
      if (word != "true" && word != "false") each.reject_value("true or false");
      return word == "true";
    };
    if ((key == "jikkou.io/delete" || key == "jikkou.io/replace") && is_on())
      each.reject("is not supported: apply never deletes a topic, and --prune removes settings, ACLs and quotas");
    if (key == "jikkou.io/provider" || key == "jikkou.io/config-override")
      each.reject("is not supported: the command line selects the cluster");
    if (((key == "jikkou.io/ignore" || key == "strimzi.io/pause-reconciliation") && is_on()) ||
        (key == "strimzi.io/managed" && !is_on())) {
      print_warning("apply", each.where().text() + ": the resource is skipped because of " + key);
      return false;
    }
  }
  return true;
}

void check_metadata(const yaml_field& metadata) {
  // All but the first three are from Kubernetes.
  metadata.allow({"name", "labels", "annotations", "namespace", "uid", "resourceVersion", "generation",
                  "creationTimestamp", "finalizers", "ownerReferences", "managedFields", "selfLink"});
}

/// `api_version` and `kind` may be those of the list that contains the resource.
void read_resource(const yaml_field& resource, const yaml_field& api_version, const std::string& kind, resources& to) {
  const bool is_topic = kind == "KafkaTopic";
  const bool is_quota = kind == "KafkaClientQuota";
  if (!is_topic && !is_quota && kind != "KafkaPrincipalAuthorization")
    resource["kind"].reject(kind +
                            " is not supported; expected KafkaTopic, KafkaPrincipalAuthorization or KafkaClientQuota");
  const dialect format = dialect_of(api_version);
  if (!is_topic && format != dialect::jikkou) api_version.reject_value("an API that has " + kind);
  if (resource["template"]) resource["template"].reject("is not supported; render the file first");
  resource.allow({"apiVersion", "kind", "metadata", "spec", "status"});
  check_metadata(resource["metadata"]);
  if (!is_managed(resource["metadata"])) return;
  if (is_topic) return read_topic(resource, format, to);
  is_quota ? read_quota(resource, to) : read_principal(resource, to);
}

/// A mistake ends only this step, so that one run finds several.
template <class Step>
void log_mistake(problem_log& mistakes, const Step& step) {
  try {
    step();
  } catch (const usage_error& mistake) {
    mistakes.add(mistake.what());
  }
}

void read_document(const yaml_field& document, resources& to, problem_log& mistakes) {
  const std::string kind = document["kind"].name();
  if (!kind.ends_with("List")) return read_resource(document, document["apiVersion"], kind, to);
  document.allow({"apiVersion", "kind", "metadata", "items"});
  check_metadata(document["metadata"]);
  if (!is_managed(document["metadata"])) return;
  const std::string item_kind = kind.substr(0, kind.rfind("List"));
  for (const yaml_field& item : document["items"].required().items()) {
    if (mistakes.is_full()) return;
    log_mistake(mistakes, [&] {
      read_resource(item, (item["apiVersion"] ? item : document)["apiVersion"],
                    item["kind"] || item_kind.empty() ? item["kind"].name() : item_kind, to);
    });
  }
}

/// Hidden entries belong to other tools: `.github`, or the second copy of each file in a mounted ConfigMap.
void add_yaml_files(const std::filesystem::path& directory, std::vector<std::string>& files) {
  for (const auto& path : std::set<std::filesystem::path>(std::filesystem::directory_iterator(directory), {})) {
    const std::string name = to_lower(text_of_path(path.filename()));
    if (!name.starts_with('.') && std::filesystem::is_directory(path)) {
      add_yaml_files(path, files);
    } else if (!name.starts_with('.') && (name.ends_with(".yaml") || name.ends_with(".yml"))) {
      files.push_back(text_of_path(path));
    } else {
      notice("skipping " + text_of_path(path));
    }
  }
}

}  // namespace

std::vector<std::string> expand_directories(const std::vector<std::string>& paths) try {
  std::vector<std::string> files;
  for (const std::string& path : paths) {
    std::error_code ignored;  // reading the file reports it
    const bool is_directory = path != standard_input && std::filesystem::is_directory(path_of_text(path), ignored);
    const std::size_t before = files.size();
    is_directory ? add_yaml_files(path_of_text(path), files) : files.push_back(path);
    if (files.size() == before) throw usage_error(path + " contains no .yaml or .yml file; nothing was changed");
  }
  return files;
} catch (const std::filesystem::filesystem_error& failure) {
  throw usage_error("cannot read " + text_of_path(failure.path1()) + ": " + failure.code().message());
}

resources read_files(const std::vector<std::string>& files, const interrupts& interrupted) {
  resources out;
  problem_log mistakes;
  bool has_document = false;
  const auto visit = [&](const yaml_node& document) {
    if (interrupted) throw error(client_errc::closed);
    has_document = true;
    if (!mistakes.is_full()) log_mistake(mistakes, [&] { read_document(yaml_field(document), out, mistakes); });
  };
  for (const std::string& path : files) {
    const std::string_view name = path == standard_input ? "standard input" : std::string_view(path);
    log_mistake(mistakes, [&] { parse_yaml(checked_lines(whole_file(path, interrupted), name), name, visit); });
  }
  if (mistakes)
    throw usage_error((mistakes.is_full() ? "at least " : "") + mistakes.summary() + "; nothing was changed");
  // The output of a command that failed must not pass for a cluster without drift.
  if (!has_document) throw usage_error("the input contains no YAML document; nothing was changed");
  return out;
}

}  // namespace kafka::cli::settings
